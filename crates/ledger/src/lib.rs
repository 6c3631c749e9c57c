//! The domain model of an investigation.
//!
//! The crate uses no I/O, clock or randomness, and runs on both the server and wasm32. The ledger
//! is append-only: every correction is a new event, and the fold accepts any events in any order.
//!
//! Each module imports only those that are listed before it. The exception is [`subjects`]: it uses the
//! shared parts of `model` to `decide`, and those modules may import it too.
//!
//! | Module | Contents |
//! |---|---|
//! | [`id`] | Identifiers, such as `E-17` |
//! | [`text`] | Markdown with citations |
//! | [`model`] | Commands, events and the state |
//! | [`access`] | Who may do what |
//! | [`claim`] | A statement, the evidence that it cites, and how that is shown |
//! | [`rules`] | What follows from the state, such as the status of a hypothesis, an alert or an action |
//! | `earlier_records` | The reading of what was recorded without fields |
//! | [`replay`] | The fold of events into the present state or a past one |
//! | [`decide`] | The validation that turns a command into events |
//! | [`subjects`] | The events, commands and state of each subject, such as findings or actions |

pub mod access;
pub mod claim;
pub mod decide;
mod earlier_records;
pub mod id;
pub mod model;
pub mod replay;
pub mod rules;
pub mod subjects;
pub mod text;
