//! Recognizes traps: queries that succeed but do not mean what they appear to.
//!
//! Every query language is parsed into the same kind of [`Tree`], whose nodes carry text
//! attributes. A [`Trap`] matches nodes, optionally tests the result, and rewrites what it matched.
//!
//! | Modules | Purpose |
//! |---|---|
//! | `tree`, `syntax` | The syntax tree, and a parser for each language |
//! | `condition`, `result` | Conditions on a query and on its result |
//! | `trap`, `scope` | Matching and correcting a trap, and naming the affected series |
//! | `catalog`, `pattern` | Building traps from TOML or from a fragment of a query |

mod catalog;
mod condition;
mod pattern;
mod result;
mod scope;
mod syntax;
mod trap;
mod tree;

pub use catalog::{built_in, load_file, load_folder, parse_catalog};
pub use pattern::suggest_pattern;
pub use result::QueryResult;
pub use trap::{InvalidTrap, Trap};
pub use tree::{Language, Tree};
