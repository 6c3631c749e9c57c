//! One message with its controls.

use crate::api::write::{DeclineStreamRequest, OwnStream};
use crate::features::actions::controls::render_action_controls;
use crate::features::questions::forms::render_take_button;
use crate::ui::cautions::render_retraction_flag;
use crate::ui::chip::id_chip;
use crate::ui::dialog::dialog_url;
use crate::ui::field::options;
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::menu::render_command;
use crate::ui::page::PageContext;
use crate::ui::status::{Tone, badge};
use ledger::id::AnyId;
use leptos::prelude::*;
use server_fn::ServerFn;
use views::inbox::{Kind, Message, Vacancy};

pub(crate) fn render_message(page: PageContext, message: &Message) -> AnyView {
    let warning = message.item.filter(|_| message.kind.is_actionable()).map(render_retraction_flag);
    // "Done" takes the place of "Approved" in the strip, so it must look different.
    let heading = if message.kind == Kind::ActionDone {
        badge(Tone::Success, Icon::Ok, &message.heading)
    } else {
        message.heading.clone().into_any()
    };
    let details = message.details.iter().map(|line| view! { <p class="meta">{line.clone()}</p> });
    view! {
        <div class="inbox-message" class:task=message.kind.is_task()>
            <div class="grow">
                <p>
                    <b>{heading}</b> " " {message.text.clone()} " " {message.item.map(id_chip)} " "
                    {warning}
                </p>
                {details.collect_view()}
            </div>
            <div class="cluster">{list_controls(page, message)}</div>
        </div>
    }
    .into_any()
}

fn list_controls(page: PageContext, message: &Message) -> Vec<AnyView> {
    let id = message.item.map(|id| id.to_string()).unwrap_or_default();
    let open = |text, dialog| render_link(text, dialog_url(dialog, &[("item", &id)]));
    let mut controls = Vec::new();
    if let Some(Vacancy { stream, applicant, .. }) = &message.vacancy {
        let is_request = message.kind == Kind::StreamRequest;
        if let Some(applicant) = applicant {
            let fields = options(&[("stream", &stream.0), ("owner", &applicant.id.0)]);
            let label = applicant.offer.clone();
            controls.push(render_command(label, "button primary", OwnStream::url(), &fields));
            if is_request {
                let url = DeclineStreamRequest::url();
                controls.push(render_command("Decline".to_owned(), "button", url, &fields));
            }
        }
        if !is_request {
            let url = dialog_url("assign-stream", &[("stream", &stream.0)]);
            controls.push(render_link("Choose an owner", url));
        }
    }
    if let Some(question) = message.item.filter(|_| message.can_take) {
        controls.push(render_take_button(question, "button"));
    }
    if let Some(stream) = &message.stream {
        controls.push(render_link("Run a query", page.path(&format!("s/{stream}?q={id}"))));
    }
    if let Some(test) = message.test {
        controls
            .push(render_link("Dispute", dialog_url("dispute", &[("item", &test.to_string())])));
    }
    controls.extend(match (message.kind, message.item) {
        (Kind::AssignedAction | Kind::ActionUnassigned, Some(AnyId::ActionId(action))) => {
            Some(render_action_controls(action))
        }
        (Kind::Decision, _) => Some(open("Review", "decide-action")),
        (Kind::Contradiction, Some(AnyId::ContradictionId(_))) => {
            Some(render_link("Review", page.path(&id)))
        }
        (Kind::Contradiction, Some(AnyId::FindingId(_))) => Some(
            vec![open("Retract", "retract"), open("Amend", "amend"), open("Uphold", "uphold")]
                .into_any(),
        ),
        (Kind::Contradiction, _) => Some(open("Reopen", "reopen")),
        (Kind::Question | Kind::DisputedAnswer, _) => Some(open("Answer", "answer")),
        (Kind::RetractedBasis | Kind::EditConflict | Kind::UnscoredPrediction, _) => {
            Some(render_link("Review", page.path(&id)))
        }
        (Kind::OthersJoined, _) => {
            Some(render_link("Switch to a team", dialog_url("end-solo", &[])))
        }
        (Kind::ReportReview | Kind::ReportReviewed | Kind::ReportSuggestions, _) => {
            Some(render_link("Open the post-mortem", page.path("post-mortem")))
        }
        (Kind::Handover, _) => Some(render_link("Read the brief", page.path("brief"))),
        (Kind::Welcome, _) => Some(render_link("Read the brief", page.path("brief?welcome=1"))),
        _ => None,
    });
    controls
}

fn render_link(text: &'static str, href: String) -> AnyView {
    view! { <a class="button" href=href>{text}</a> }.into_any()
}
