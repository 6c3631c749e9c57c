//! The dialog in which a person sets the level whose crossings become the episodes.

use crate::api::alerts::SetLevel;
use crate::ui::dialog::{Dialog, DialogForm};
use crate::ui::field::{SelectField, TextField, hidden, options};
use crate::ui::submission::Submission;
use ledger::id::EvidenceId;
use ledger::model::state::State;
use ledger::rules::episodes::{ChartLevel, LevelChoice, Side};
use leptos::prelude::*;

const TITLE: &str = "Set a level";
const LEVEL_HINT: &str = "With the chart's unit, such as 200 ms, 5% or 10/min.";

pub(super) fn build_dialog(state: &State, evidence: EvidenceId) -> Dialog {
    if state.find_fired_alert().is_some() {
        let text = "This incident needs no level, because its episodes come from its alert.";
        return Dialog::new(TITLE, view! { <p class="card-body">{text}</p> });
    }
    let current = state.find_level();
    let mut text = format!(
        "Each period in which any series of {evidence} is beyond the level becomes an episode of this incident."
    );
    let replaced = current.as_ref().map(ChartLevel::describe);
    text.extend(replaced.map(|name| format!(" This replaces “{name}”.")));
    let blank =
        LevelChoice::new(evidence, state.title(evidence).unwrap_or_default(), Side::Above, "");
    let own = current.map(|level| level.choice).filter(|choice| choice.evidence == evidence);
    let LevelChoice { name, side, level, .. } = own.unwrap_or(blank);
    let options = options(&[("above", "Above the level"), ("below", "Below the level")]);
    let form = view! {
        <DialogForm action={Submission::to::<SetLevel>()} name="set-level" submit="Set level">
            {hidden("evidence", evidence)}
            <p>{text}</p>
            <TextField name="name" label="What it measures" value=name required=true/>
            <TextField name="level" label="Level" value=level hint=LEVEL_HINT required=true/>
            <SelectField name="side" label="Broken when" options value=side.as_str()/>
        </DialogForm>
    };
    Dialog::new(TITLE, form)
}
