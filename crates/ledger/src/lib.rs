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
//! | [`proof`] | The part of the evidence that is shown beneath a claim |
//! | [`rules`] | What follows from the state, such as the status of a hypothesis, an alert or an action |
//! | `earlier_records` | The reading of what was recorded without fields |
//! | [`replay`] | The fold of events into the present state or a past one |
//! | [`decide`] | The validation that turns a command into events |
//! | [`subjects`] | The events, commands and state of each subject, such as findings or actions |
//! | [`timeline`] | The timeline's items, layout and drawing |
//! | [`view`] | The data of each page |
//! | [`post_mortem`] | The post-mortem, the handover brief and their exports |

pub mod access;
pub mod decide;
mod earlier_records;
pub mod id;
pub mod model;
pub mod post_mortem;
pub mod proof;
pub mod replay;
pub mod rules;
pub mod subjects;
pub mod text;
pub mod timeline;
pub mod view;
