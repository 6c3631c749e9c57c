//! The dialog's fields that make a recorded finding a step, or a reason for or against a hypothesis.

use crate::api::write::UNCHOSEN_HYPOTHESIS;
use crate::layout::claims::PageClaims;
use crate::live::live_view;
use crate::ui::field::{options, render_options};
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, effect};
use crate::ui::status::{Tone, notice};
use ledger::id::{FindingId, HypothesisId};
use leptos::html;
use leptos::prelude::*;
use views::claim_context::HypothesisChoice;
use views::finding_uses::list_uses;

pub(super) const OFFER: &str = "Link to a hypothesis";
const NEW: &str = "A new hypothesis";
const STEPS: [(&str, &str); 4] = [
    ("trigger", "Trigger: what set it off"),
    ("cause", "Cause: what is broken"),
    ("effect", "Effect: what followed"),
    ("impact", "Impact: what customers saw"),
];
const VERDICTS: [(&str, &str); 2] = [("rules_out", "Rules out…"), ("supports", "Supports…")];

pub(crate) fn render_meaning_fields() -> AnyView {
    let meaning = MeaningFields::new();
    // The list is in view, so its only candidate can be preselected.
    let choices = meaning.choices.get_untracked();
    let mut candidates = choices.iter().filter(|choice| choice.dismissal.is_none());
    let only = candidates.next().filter(|_| candidates.next().is_none()).map(|choice| choice.id);
    view! {
        {meaning.render_kind()}
        <div class="finding-options">{meaning.render_details(only)}</div>
        {render_cautions(meaning.choices)}
    }
    .into_any()
}

/// What the fields `meaning[…]` hold.
///
/// CSS shows only the fields that the chosen meaning needs, and the warning for the chosen
/// hypothesis, so both work without JavaScript.
#[derive(Clone, Copy)]
struct MeaningFields {
    kind: RwSignal<String>,
    choices: Memo<Vec<HypothesisChoice>>,
    /// The user's own hypothesis. The server makes the same choice when the form names none.
    own: Memo<Option<HypothesisId>>,
}

impl MeaningFields {
    fn new() -> Self {
        let choices = watch_hypotheses();
        let me = use_context::<PageContext>().map(PageContext::me);
        let own = Memo::new(move |_| {
            let (me, choices) = (me.as_ref()?, choices.get());
            choices.iter().find(|choice| choice.default_for.contains(me)).map(|choice| choice.id)
        });
        Self { kind: RwSignal::new(String::new()), choices, own }
    }

    /// The hypothesis that the finding gets unless the form names another.
    fn find_default(self) -> Option<HypothesisId> {
        self.own.get().filter(|_| !self.is_verdict())
    }

    fn is_verdict(self) -> bool {
        VERDICTS.iter().any(|(verdict, _)| self.kind.get() == *verdict)
    }

    /// Only its author knows whether a step continues a colleague's explanation or rivals it.
    fn is_step_unplaced(self) -> bool {
        !self.is_verdict()
            && self.find_default().is_none()
            && self.choices.read().iter().any(|choice| choice.dismissal.is_none())
    }

    fn render_kind(self) -> AnyView {
        let list = NodeRef::<html::Select>::new();
        // A meaning may have been chosen while the page's code was loading.
        effect(move |_| {
            if let Some(list) = list.get() {
                self.kind.set(list.value());
            }
        });
        view! {
            <select
                class="input"
                name="meaning[kind]"
                aria-label="Meaning"
                required
                node_ref=list
                on:change=move |event| self.kind.set(event_target_value(&event))
            >
                <option value="">"Choose a meaning"</option>
                <optgroup label="A step in the explanation">{render_options(options(&STEPS), "")}</optgroup>
                <optgroup label="A hypothesis">{render_options(options(&VERDICTS), "")}</optgroup>
            </select>
        }
        .into_any()
    }

    /// The hypothesis, and the time of a step.
    fn render_details(self, preselected: Option<HypothesisId>) -> AnyView {
        let choices = self.choices;
        let ids = move || choices.read().iter().map(|choice| choice.id).collect::<Vec<_>>();
        let is_unplaced = Memo::new(move |_| self.is_step_unplaced());
        let is_asked = Memo::new(move |_| self.is_step_unplaced() || self.is_verdict());
        // The first option stands for the default, so the list need not offer it again.
        let default = Signal::derive(move || self.find_default());
        let first_value = move || if is_unplaced.get() { UNCHOSEN_HYPOTHESIS } else { "" };
        let first_label = move || {
            let choice = choices.get().into_iter().find(|choice| Some(choice.id) == default.get());
            match choice {
                Some(choice) => choice.label,
                None if is_asked.get() => "Choose a hypothesis".to_owned(),
                None => NEW.to_owned(),
            }
        };
        let option = move |id| render_choice(id, choices, default, preselected == Some(id));
        let new_option =
            move || is_unplaced.get().then(|| view! { <option value="">{NEW}</option> });
        let placeholder = move || {
            if choices.read().is_empty() { "A possible cause" } else { "Or type a new one" }
        };
        let is_impact = move || self.kind.get() == "impact";
        view! {
            <label
                class="field for-meaning"
                hidden=move || choices.read().is_empty()
            >
                <b>"Hypothesis"</b>
                <select
                    class="input"
                    name="meaning[existing]"
                    disabled=is_impact
                >
                    <option value=first_value>{first_label}</option>
                    <For each=ids key=|id| *id children=option/>
                    {new_option}
                </select>
            </label>
            <label class="field for-meaning">
                <b>"New hypothesis"</b>
                <input
                    class="input"
                    name="meaning[hypothesis]"
                    disabled=is_impact
                    placeholder=placeholder
                    autocomplete="off"
                />
            </label>
            <label class="field for-meaning for-step">
                <b>"Time (UTC)"</b>
                <input
                    class="input"
                    name="meaning[at]"
                    disabled=is_impact
                    placeholder="Optional"
                    autocomplete="off"
                />
            </label>
        }
        .into_any()
    }
}

/// The incident's hypotheses, following live updates.
pub(super) fn watch_hypotheses() -> Memo<Vec<HypothesisChoice>> {
    let claims = PageClaims::current();
    Memo::new(move |_| claims.read(|claims| claims.hypotheses.clone()).unwrap_or_default())
}

pub(super) fn render_cautions(choices: Memo<Vec<HypothesisChoice>>) -> AnyView {
    let dismissals = Memo::new(move |_| {
        let mut labels: Vec<_> =
            choices.get().into_iter().filter_map(|choice| choice.dismissal).collect();
        labels.sort();
        labels.dedup();
        labels
    });
    let warnings = move || dismissals.get().into_iter().map(render_warning).collect_view();
    view! {
        <div class="dismissal-warnings" aria-live="polite">{warnings}</div>
        <p class="meta for-support">
            "This is support, not a passed test. For that, first write down what would prove the \
            hypothesis wrong, then look for it."
        </p>
    }
    .into_any()
}

/// The option changes in place, so that it stays selected when its hypothesis is ruled out.
pub(super) fn render_choice(
    id: HypothesisId,
    choices: Memo<Vec<HypothesisChoice>>,
    repeated: Signal<Option<HypothesisId>>,
    is_selected: bool,
) -> AnyView {
    let find = move || choices.read().iter().find(|choice| choice.id == id).cloned();
    let label = move || find().map(|choice| choice.label).unwrap_or_default();
    let dismissal = move || find()?.dismissal;
    let is_repeated = move || repeated.get() == Some(id);
    view! { <option value=id.to_string() data-dismissal=dismissal hidden=is_repeated selected=is_selected>{label}</option> }.into_any()
}

fn render_warning(dismissal: String) -> AnyView {
    let text = format!(
        "This hypothesis was {dismissal}. You can still record this. The coordinator then sees a \
         trigger, cause or support for it as a contradiction, and can reopen it."
    );
    view! { <div data-warning=dismissal>{notice(Tone::Warning, text)}</div> }.into_any()
}

/// Follows live updates.
pub(super) fn render_meanings(id: FindingId) -> AnyView {
    let meanings = live_view(Vec::new(), move |live| Some(list_uses(&live.state, id)));
    let text = move || Some(meanings.read().join(", ")).filter(|text| !text.is_empty());
    (move || text().map(|text| view! { <span class="badge info quoting">{text}</span> })).into_any()
}
