//! The state of each review, and the buttons with which a reviewer ends theirs.

use super::Sheet;
use super::controls::draw_button;
use super::notes::draw_notice;
use crate::markup::html::{Html, html};
use crate::ui::dialog::dialog_url;
use crate::ui::status::Tone;
use ledger::id::ActorId;
use ledger::model::authoring::{LaterChange, ReportEdit, Review, Stamped};

pub(super) fn draw_reviews(sheet: Sheet<'_>) -> Html {
    let requests = sheet.state.list_reviewers();
    let is_asked = requests.iter().any(|request| request.value == *sheet.viewer);
    html! {
        @for request in &requests { (draw_request(sheet, request)) }
        @for review in sheet.state.list_report_reviews() { (draw_review(sheet, review, is_asked)) }
    }
}

fn draw_request(sheet: Sheet<'_>, request: &Stamped<ActorId>) -> Html {
    let (author, time) = (sheet.name(&request.stamp.by), request.stamp.at.short());
    if request.value != *sheet.viewer {
        let reviewer = sheet.name(&request.value);
        let text = format!("Waiting for a review by {reviewer}. {author} asked on {time} UTC.");
        return draw_notice(Tone::Neutral, html! { p { (text) } });
    }
    let content = html! {
        p { (author) " asks you to review this report. Each section’s menu has “Suggest a change”." }
        (draw_answers())
    };
    draw_notice(Tone::Info, content)
}

/// A reviewer can answer again without being asked, unless their approval still stands.
fn draw_review(sheet: Sheet<'_>, review: &Review, is_asked: bool) -> Html {
    let Review { stamp, is_approved, comment, changed } = review;
    let stands = *is_approved && changed.is_none();
    let content = html! {
        p {
            b { (sheet.name(&stamp.by)) @if *is_approved { " approved" } @else { " commented on" } " the report" }
            " on " (stamp.at.short()) " UTC."
            @match changed {
                Some(LaterChange::Report) => { " It has been edited since." }
                Some(LaterChange::Record) => { " The incident’s record has changed since." }
                None => {}
            }
            @if !comment.is_empty() { br; q { (comment) } }
        }
        @if stamp.by == *sheet.viewer && !is_asked && !stands { (draw_answers()) }
    };
    draw_notice(if stands { Tone::Success } else { Tone::Neutral }, content)
}

fn draw_answers() -> Html {
    html! {
        (draw_button("Approve", "button", &[ReportEdit::Approve { base: None }]))
        a class="button" href=(dialog_url("comment-on-report", &[])) { "Comment" }
    }
}
