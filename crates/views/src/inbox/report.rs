//! The messages that the post-mortem brings. They outlast the closing of the incident, because the
//! report is often written afterwards.

use super::{Inbox, Kind, MAX_EXCERPT_CHARS, Message};
use evidence::display::shorten;
use ledger::model::authoring::Review;
use ledger::model::event::Role;

pub(super) fn list(inbox: &Inbox<'_>) -> Vec<Message> {
    find_review(inbox).into_iter().chain(find_suggestions(inbox)).collect()
}

pub(super) fn list_reviews(inbox: &Inbox<'_>) -> Vec<Message> {
    let announce = |review: &Review| {
        let verb = if review.is_approved { "approved" } else { "commented on" };
        let heading = format!("{} {verb} the post-mortem", inbox.name(&review.stamp.by));
        let message = inbox.announce(Kind::ReportReviewed, None, &review.stamp, heading)?;
        Some(Message { text: shorten(&review.comment, MAX_EXCERPT_CHARS), ..message })
    };
    inbox.state.list_report_reviews().iter().filter_map(announce).collect()
}

fn find_review(inbox: &Inbox<'_>) -> Option<Message> {
    let request =
        inbox.state.list_reviewers().into_iter().find(|asked| asked.value == *inbox.me)?;
    let heading = format!("{} asks you to review the post-mortem", inbox.name(&request.stamp.by));
    Some(inbox.address(Kind::ReportReview, None, &request.stamp, heading))
}

/// The coordinator and the report's authors decide on everybody else's suggestions. Other members
/// are told only of those that their own agents made.
fn find_suggestions(inbox: &Inbox<'_>) -> Option<Message> {
    let Inbox { state, me, .. } = *inbox;
    let mut open = state.list_suggestions();
    if open.is_empty() || state.members.get(me).is_some_and(|member| member.role == Role::Reader) {
        return None;
    }
    let decides_all =
        inbox.coordinates() || state.list_section_edits().any(|edits| edits.stamp.by == *me);
    open.retain(|suggestion| {
        let author = &suggestion.stamp.by;
        let awaits_decision = !suggestion.value.is_replaced && author != me;
        awaits_decision && (decides_all || state.is_same_person(author, me))
    });
    let heading = match open.len() {
        1 => "The post-mortem has a suggestion".to_owned(),
        count => format!("The post-mortem has {count} suggestions"),
    };
    // The oldest one dates the message, so that a draft of many sections notifies only once.
    Some(inbox.address(Kind::ReportSuggestions, None, &open.first()?.stamp, heading))
}
