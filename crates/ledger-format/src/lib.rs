//! The stored form of a ledger. No other crate knows how an event is written, or how earlier releases
//! wrote it. The crate uses no I/O, clock or randomness.
//!
//! Each module imports only those that are listed before it.
//!
//! | Module | Contents |
//! |---|---|
//! | `attribute` | The body of `attribute.set`, and the forms of its value |
//! | `steps` | The forms of a hypothesis's steps |
//! | `subjects` | The kinds and attributes in which each subject's events are stored |
//! | `kinds` | Kinds, versions and the JSON of bodies |
//! | `record` | Records and their hashes |
//! | `chain` | The verification of the hash chain |
//! | [`redaction`] | The removal of a text from records |

mod attribute;
mod chain;
mod kinds;
mod record;
pub mod redaction;
mod steps;
mod subjects;

pub use chain::{Chain, ChainError, Head, verify};
pub use kinds::{Decoded, Encoded, LedgerEvent, decode_event};
pub use record::{Envelope, GENESIS, MAX_BODY_BYTES, Record, TooLarge, body_sha256, decode, seal};
pub use steps::parse_step;
