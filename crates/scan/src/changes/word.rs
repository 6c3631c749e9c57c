//! The fifth stage of What changed puts measurements into words.
//!
//! It takes the selected tracks with the answers to their queries, and gives the signals and leads
//! of a report, each with its title and figures. A signal also gets its sentence. It likewise takes
//! a log pattern and gives its sentence.

mod describe;
pub(super) mod findings;
mod instances;
pub(super) mod log_sentence;
pub(super) mod mentions;
mod naming;
pub(super) mod wording;
