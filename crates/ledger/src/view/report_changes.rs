//! Words the edits of the post-mortem for the list of changes.

use super::context::ViewContext;
use crate::model::authoring::{ReviewRequest, SectionEdits, Suggestion};
use crate::model::event::Attribute;

/// Returns `None` for the end of a suggestion and for a replaced text, since their section changes too.
pub(super) fn describe_report_change(
    context: &ViewContext<'_>,
    attribute: Attribute,
    value: &str,
) -> Option<String> {
    Some(match attribute {
        Attribute::ReportSection => {
            let edits: SectionEdits = serde_json::from_str(value).ok()?;
            let verb = if edits.is_empty() { "restored" } else { "edited" };
            format!("{verb} “{}” in the post-mortem", context.state.name_section(&edits.key))
        }
        Attribute::ReportSuggestion => {
            serde_json::from_str::<Suggestion>(value).ok().filter(|open| !open.is_replaced)?;
            "suggested a change to the post-mortem".to_owned()
        }
        Attribute::ReviewRequest => match serde_json::from_str::<ReviewRequest>(value) {
            Ok(request) => {
                format!("asked {} to review the post-mortem", context.person(&request.key).name)
            }
            Err(_) => "finished reviewing the post-mortem".to_owned(),
        },
        _ => "changed the outline of the post-mortem".to_owned(),
    })
}
