//! The dialogs that merge two hypotheses and undo that, and the ways to reach them.

use super::dialogs::annotate;
use crate::api::hypotheses::AnnotateItem;
use crate::ui::chip::id_chip;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest, dialog_button};
use crate::ui::field::hidden;
use crate::ui::icon::Icon;
use crate::ui::menu::MenuItem;
use crate::ui::status::{Tone, notice, status};
use crate::ui::submission::Submission;
use ledger::id::HypothesisId;
use ledger::model::state::{Hypothesis, State};
use leptos::prelude::*;
use views::hypothesis_standing::{describe_standing, find_merge_loser};
use views::item_title::{item_title, quote_title};

const MERGE_DIALOG: &str = "merge-hypothesis";
const UNDO_DIALOG: &str = "undo-merge";
const ATTRIBUTE: &str = "absorbed_by";

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    if ![MERGE_DIALOG, UNDO_DIALOG].contains(&request.name) {
        return None;
    }
    let state = request.state;
    let hypothesis = state.hypotheses.get(&request.parse::<HypothesisId>("item")?)?;
    match state.absorbed_by(hypothesis.id) {
        Some(survivor) => Some(undo(state, hypothesis.id, survivor)),
        None => (request.name == MERGE_DIALOG).then(|| merge(state, hypothesis)),
    }
}

/// `absorbed` are the hypotheses that were merged into `id`.
pub(super) fn list_menu_items(id: HypothesisId, absorbed: &[HypothesisId]) -> Vec<MenuItem> {
    let undo = |other: &HypothesisId| {
        MenuItem::item_dialog(&format!("Undo the merge of {other}"), UNDO_DIALOG, *other)
    };
    let merge = MenuItem::item_dialog("Merge with another hypothesis", MERGE_DIALOG, id);
    std::iter::once(merge).chain(absorbed.iter().map(undo)).collect()
}

/// Takes the place of the state and the controls on the page of a hypothesis that was merged.
pub(super) fn render_notice(id: HypothesisId, survivor: HypothesisId, can_write: bool) -> AnyView {
    let undo = can_write
        .then(|| dialog_button("Undo merge", "link", UNDO_DIALOG, &[("item", &id.to_string())]));
    let text = view! {
        "Merged into " {id_chip(survivor)} ", which has its tests and findings. " {undo}
    };
    notice(Tone::Info, text)
}

/// A hypothesis that was marked as the root cause stays, so its dialog chooses the one that goes.
fn merge(state: &State, hypothesis: &Hypothesis) -> Dialog {
    let (id, stays) = (hypothesis.id, hypothesis.cause.is_some());
    let is_offered = |other: &&Hypothesis| {
        other.id != id
            && !state.is_retracted(other.id)
            && (stays || state.superseded_by(other.id).is_none())
    };
    let (title, own_field, chosen_field, label) = if stays {
        (format!("Merge into {id}"), "value", "item", "Hypothesis that says the same")
    } else {
        (format!("Merge {id}"), "item", "value", "Merge into")
    };
    let to_choice = |other: &Hypothesis| {
        let (absorbed, survivor) = if stays { (other, hypothesis) } else { (hypothesis, other) };
        render_choice(state, chosen_field, other.id, find_merge_loser(state, absorbed, survivor))
    };
    let choices: Vec<_> = state.list_hypotheses().filter(is_offered).map(to_choice).collect();
    if choices.is_empty() {
        let text = notice(Tone::Info, "There is no other hypothesis to merge it with.");
        return Dialog::new(title, view! { <div class="card-body">{text}</div> });
    }
    let effect = if stays {
        format!(
            "{id} keeps its wording, and gets the tests and findings of the one that you choose."
        )
    } else {
        format!(
            "The one that you choose keeps its wording, and gets the tests and findings of {id}."
        )
    };
    let subject = item_title(state, id);
    let action = Submission::to::<AnnotateItem>();
    let form = view! {
        <DialogForm action name=format!("merge-{id}") submit="Merge">
            {hidden(own_field, id)} {hidden("attribute", ATTRIBUTE)}
            <p class="prose">{subject}</p>
            <fieldset class="field"><legend><b>{label}</b></legend> {choices}</fieldset>
            <p class="meta">{effect} " You can undo this."</p>
        </DialogForm>
    };
    Dialog::new(title, form)
}

/// `loser` is the hypothesis that this choice would rule out.
fn render_choice(
    state: &State,
    field: &'static str,
    id: HypothesisId,
    loser: Option<HypothesisId>,
) -> AnyView {
    let standing = format!(" ({}, {id}) ", describe_standing(state, id));
    let warning = loser.map(|loser| {
        status(Tone::Warning, Icon::Warn, &format!("Merging rules out {loser}, which is open"))
    });
    view! {
        <label class="choice">
            <input type="radio" name=field value=id.to_string() required/>
            <span>{item_title(state, id)} <span class="meta">{standing}</span> {warning}</span>
        </label>
    }
    .into_any()
}

fn undo(state: &State, id: HypothesisId, survivor: HypothesisId) -> Dialog {
    let text = format!(
        "{} gets its row back, with its own tests and findings. What was added since the merge stays with {}.",
        quote_title(state, id),
        quote_title(state, survivor),
    );
    let content = view! { <p>{text}</p> }.into_any();
    annotate(format!("Undo the merge of {id}"), "Undo merge", (id.into(), ATTRIBUTE), content)
}
