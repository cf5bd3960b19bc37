// Package git reads, signs and writes Git repositories without a working tree. It knows nothing of clusters.
//
//   - [Objects] reads commits and trees. [Bare] adds the reads that need the git program.
//   - [Clone] fetches one branch from a server.
//   - [Store] commits to a bare repository, moves its branches, attests commits, and pushes.
//
// [Repository] combines a Clone and a Store for programs that commit to a server.
//
// A Clone needs no git program. It calls go-git (https://github.com/go-git/go-git) directly instead of through its Remote type: a fetch of an
// unchanged branch is one request, and no global protocol registry is changed. Every push is made by the git program.
package git
