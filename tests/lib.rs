//! End-to-end tests. Each folder beside this file is one test program; `rules` checks the project
//! rules.
