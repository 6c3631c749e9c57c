//! Write endpoints. They accept plain HTML forms, so they work before hydration. The client's
//! `command_id` makes retries idempotent.
//!
//! Text is stored as typed. Relative times are converted to absolute times here.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

mod attachments;
mod findings;
mod incidents;
mod note;
mod questions;
mod rulings;
mod streams;

pub use attachments::*;
pub use findings::*;
pub use incidents::*;
pub use note::*;
pub use questions::*;
pub use rulings::*;
pub use streams::*;
