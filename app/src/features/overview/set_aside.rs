//! The dialog in which a person sets alert rules or their episodes aside, and restores them.

use crate::api::alerts::SetAlertsAside;
use crate::ui::dialog::{Dialog, DialogForm, dialog_button};
use crate::ui::field::{Checkbox, hidden};
use crate::ui::list::CollectView;
use crate::ui::submission::Submission;
use ledger::model::state::State;
use ledger::rules::episodes::{Lane, SetAside};
use leptos::prelude::*;

pub(super) fn build_dialog(state: &State) -> Dialog {
    let rules = state.list_lanes().rules.iter().map(render_rule).collect_view();
    let change_level = state.find_level().map(|level| {
        dialog_button(
            "Change the level",
            "link",
            "set-level",
            &[("item", &level.choice.evidence.to_string())],
        )
    });
    let form = view! {
        <DialogForm action={Submission::to::<SetAlertsAside>()} name="set-aside" submit="Save">
            <p>
                "Select what is unrelated to this incident. It stays visible, but no longer counts \
                 for recoveries and verdicts. Clear a box to restore it."
            </p>
            {change_level}
            {rules}
        </DialogForm>
    };
    Dialog::new("Mark what is unrelated", form)
}

fn render_rule(lane: &Lane) -> AnyView {
    let render_choice = |label: String, choice: SetAside, checked: bool| {
        let value = format!("{} {}", lane.rule, choice.to_value());
        let earlier = checked.then(|| hidden("earlier[]", &value));
        view! { {earlier} <Checkbox name="unrelated[]" label value checked/> }.into_any()
    };
    let label = "The whole rule, including later episodes".to_owned();
    let mut choices = vec![render_choice(label, SetAside::Rule, lane.is_set_aside)];
    let mut episodes: Vec<_> =
        lane.earlier.iter().chain(&lane.episodes).chain(&lane.unrelated).collect();
    episodes.sort_by_key(|episode| episode.began);
    for episode in episodes {
        let checked = !lane.is_set_aside && lane.unrelated.contains(episode);
        let choice = SetAside::Episodes(vec![episode.began]);
        choices.push(render_choice(episode.describe(), choice, checked));
    }
    let (name, subject) = (lane.name.clone(), lane.subject.clone());
    view! { <fieldset class="field"><legend><b>{name}</b> " " {subject}</legend> {choices}</fieldset> }
        .into_any()
}
