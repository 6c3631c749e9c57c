//! Confirms a corrected time in full, because its date may have been filled in.

use super::request::time_context;
use evidence::time::Micros;
use ledger::model::command::CommandResult;

/// Adds a sentence such as `The time was set to 8 Jan 2027 00:02:00 UTC.` to the hint. `new` is `None`
/// if the form left the time alone.
pub(super) fn confirm_time(
    saved: &mut CommandResult,
    subject: &str,
    old: Option<Micros>,
    new: Option<Micros>,
) {
    let Some(new) = new.filter(|new| Some(new.secs()) != old.map(Micros::secs)) else { return };
    let sentence = format!("{subject} was set to {}.", time_context(new).describe(new));
    let sentences: Vec<String> = saved.hint.take().into_iter().chain([sentence]).collect();
    saved.hint = Some(sentences.join(" "));
}
