//! Words the edits of the post-mortem for the list of changes.

use super::context::ViewContext;
use crate::model::event::Attribute;

pub(super) fn describe_report_change(
    _context: &ViewContext<'_>,
    _attribute: Attribute,
    _value: &str,
) -> Option<String> {
    None
}
