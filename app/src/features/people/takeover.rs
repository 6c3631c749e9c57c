//! The dialogs that say who sets the status, and let a member take over from an alert token's owner.

use super::dialogs::name_of;
use super::owners::{list_investigators, propose_owners, render_owner_fields};
use crate::api::team::HandOverWithStreams;
use crate::layout::status_rights::can_take_over;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::hidden;
use crate::ui::owner_form::render_owner_form;
use crate::ui::submission::Submission;
use ledger::access::absence::{AWAY_MINUTES, find_stand_in_time, is_open_to_takeover};
use ledger::access::team::streams_to_release;
use leptos::prelude::*;

/// Offers the role to a viewer who may take it. Anyone else learns who has it.
pub(super) fn build_dialog(request: &DialogRequest<'_>) -> Option<Dialog> {
    let coordinator = name_of(request, &request.state.incident.as_ref()?.coordinator);
    Some(if untrack(|| can_take_over(request.page)) {
        offer_takeover(request, &coordinator)
    } else {
        explain_rights(request, &coordinator)
    })
}

fn offer_takeover(request: &DialogRequest<'_>, coordinator: &str) -> Dialog {
    let me = request.page.me();
    let streams = streams_to_release(request.state, &me);
    let investigators = list_investigators(request, Some(&me));
    let choices = propose_owners(request, &streams, None, &investigators);
    let reason = format!(
        "{coordinator} coordinates only as the owner of the alert token, and will be told that you \
         took over."
    );
    let form = render_owner_form(request.page, move |eligibility| {
        let (successor, reason) = (hidden("to", &me), reason.clone());
        let owners = render_owner_fields(&choices, &eligibility);
        let action = Submission::to::<HandOverWithStreams>();
        view! {
            <DialogForm action name="take-over" submit="Take over">
                {successor}
                <p>{reason}</p>
                <p>"You will write the status and resolve the incident. In a team, the others run the queries."</p>
                {owners}
            </DialogForm>
        }
        .into_any()
    });
    Dialog::new("Take over as coordinator", form)
}

fn explain_rights(request: &DialogRequest<'_>, coordinator: &str) -> Dialog {
    let owner = format!(
        "{coordinator} is the coordinator, who writes the status and resolves the incident."
    );
    let alternative = if is_open_to_takeover(request.state) {
        Some("An investigator or responder with an account can take over that role.".to_owned())
    } else {
        find_stand_in_time(request.state).map(|start| {
            format!(
                "An investigator or responder with an account can do both once {coordinator} has \
                 recorded nothing for {AWAY_MINUTES} minutes, which is from {} UTC.",
                start.short()
            )
        })
    };
    let alternative = alternative.map(|text| view! { <p>{text}</p> });
    let content = view! { <div class="card-body stack"><p>{owner}</p> {alternative}</div> };
    Dialog::new("Who sets the status", content)
}
