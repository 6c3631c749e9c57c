//! The control that makes a finding a step, or a reason for or against a hypothesis.

use crate::api::write::UNCHOSEN_HYPOTHESIS;
use crate::layout::claims::PageClaims;
use crate::live::live_view;
use crate::ui::field::{options, render_options};
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, effect};
use crate::ui::status::{Tone, notice};
use ledger::id::{FindingId, HypothesisId};
use ledger::view::claim_context::HypothesisChoice;
use ledger::view::finding_uses::list_uses;
use leptos::html;
use leptos::prelude::*;

pub(super) const OFFER: &str = "Link to a hypothesis";
const NEW: &str = "A new hypothesis";
const STEPS: [(&str, &str); 4] = [
    ("trigger", "Trigger: what set it off"),
    ("cause", "Cause: what is broken"),
    ("effect", "Effect: what followed"),
    ("impact", "Impact: what customers saw"),
];
const VERDICTS: [(&str, &str); 2] = [("rules_out", "Rules out…"), ("supports", "Supports…")];

/// For a finding that is already recorded.
pub(crate) fn render_meaning_fields() -> AnyView {
    let meaning = MeaningFields::new(Signal::stored(None));
    // The list is in view, so its only candidate can be preselected.
    let choices = meaning.choices.get_untracked();
    let mut candidates = choices.iter().filter(|choice| choice.dismissal.is_none());
    if let (Some(only), None) = (candidates.next(), candidates.next()) {
        meaning.chosen.set(Some(only.id));
    }
    view! {
        {meaning.render_kind(true)}
        <div class="finding-options">{meaning.render_details()}</div>
        {meaning.render_cautions()}
    }
    .into_any()
}

/// What the fields `meaning[…]` hold.
///
/// CSS shows only the fields that the chosen meaning needs, and the warning for the chosen
/// hypothesis, so both work without JavaScript.
#[derive(Clone, Copy)]
pub(super) struct MeaningFields {
    kind: RwSignal<String>,
    /// The hypothesis that was chosen from the list.
    chosen: RwSignal<Option<HypothesisId>>,
    /// Whether [`NEW`] was chosen from the list.
    starts_new: RwSignal<bool>,
    typed: RwSignal<String>,
    time: RwSignal<String>,
    choices: Memo<Vec<HypothesisChoice>>,
    /// The hypothesis whose test the finding answers without ruling it out.
    tested: Signal<Option<HypothesisId>>,
    /// The user's own hypothesis. The server makes the same choice when the form names none.
    own: Memo<Option<HypothesisId>>,
}

impl MeaningFields {
    pub(super) fn new(tested: Signal<Option<HypothesisId>>) -> Self {
        let claims = PageClaims::current();
        let choices =
            Memo::new(move |_| claims.read(|claims| claims.hypotheses.clone()).unwrap_or_default());
        let me = use_context::<PageContext>().map(PageContext::me);
        let own = Memo::new(move |_| {
            let (me, choices) = (me.as_ref()?, choices.get());
            choices.iter().find(|choice| choice.default_for.contains(me)).map(|choice| choice.id)
        });
        let [kind, typed, time] = [(); 3].map(|()| RwSignal::new(String::new()));
        let (chosen, starts_new) = (RwSignal::new(None), RwSignal::new(false));
        Self { kind, chosen, starts_new, typed, time, choices, tested, own }
    }

    /// Follows a reset of the form, which sends no input events.
    pub(super) fn clear(self) {
        for text in [self.kind, self.typed, self.time] {
            text.set(String::new());
        }
        self.chosen.set(None);
        self.starts_new.set(false);
    }

    /// The hypothesis that the finding gets unless the form names another.
    fn find_default(self) -> Option<HypothesisId> {
        match self.kind.get().as_str() {
            "rules_out" => None,
            "supports" => self.tested.get(),
            _ => self.tested.get().or(self.own.get()),
        }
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

    /// Whether the hypothesis has no default, so that its fields must be in view.
    fn asks_for_hypothesis(self) -> bool {
        self.is_step_unplaced() || self.is_verdict() && self.find_default().is_none()
    }

    /// What the finding will do, as a clause that follows “This”. `None` without a meaning, and for a
    /// verdict that has no hypothesis yet.
    pub(super) fn describe(self) -> Option<String> {
        let title = self.find_title().map(|title| format!("“{}”", title.trim_end_matches('.')));
        let role = match self.kind.get().as_str() {
            "impact" => return Some("describes the incident’s impact".to_owned()),
            "rules_out" => return Some(format!("rules out {}", title?)),
            "supports" => return Some(format!("supports {}", title?)),
            "trigger" => "its trigger",
            "cause" => "a cause",
            "effect" => "an effect",
            _ => return None,
        };
        let place = match title {
            Some(title) => format!("joins {title}"),
            None if self.is_step_unplaced() && !self.starts_new.get() => {
                "joins the hypothesis that you choose".to_owned()
            }
            None => "starts a new hypothesis".to_owned(),
        };
        Some(match self.time.get().trim() {
            "" => format!("{place} as {role}"),
            time => format!("{place} as {role} at {time}"),
        })
    }

    /// What was typed takes precedence over the list, as it does on the server.
    fn find_title(self) -> Option<String> {
        let typed = self.typed.get();
        if !typed.trim().is_empty() {
            return Some(typed.trim().to_owned());
        }
        let id = self.chosen.get().or_else(|| self.find_default())?;
        self.choices.get().into_iter().find(|choice| choice.id == id).map(|choice| choice.title)
    }

    pub(super) fn render_kind(self, required: bool) -> AnyView {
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
                required=required
                node_ref=list
                on:change=move |event| self.kind.set(event_target_value(&event))
            >
                <option value="">{if required { "Choose a meaning" } else { "Meaning (optional)" }}</option>
                <optgroup label="A step in the explanation">{render_options(options(&STEPS), "")}</optgroup>
                <optgroup label="A hypothesis">{render_options(options(&VERDICTS), "")}</optgroup>
            </select>
        }
        .into_any()
    }

    /// The hypothesis, and the time of a step.
    pub(super) fn render_details(self) -> AnyView {
        let choices = self.choices;
        let ids = move || choices.read().iter().map(|choice| choice.id).collect::<Vec<_>>();
        let is_unplaced = Memo::new(move |_| self.is_step_unplaced());
        let is_asked = Memo::new(move |_| self.asks_for_hypothesis());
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
        let preselected = self.chosen.get_untracked();
        let option = move |id| render_choice(id, choices, default, preselected == Some(id));
        let new_option =
            move || is_unplaced.get().then(|| view! { <option value="">{NEW}</option> });
        let placeholder = move || {
            if choices.read().is_empty() { "A possible cause" } else { "Or type a new one" }
        };
        let choose = move |event: leptos::ev::Event| {
            let value = event_target_value(&event);
            self.chosen.set(value.parse().ok());
            self.starts_new.set(value.is_empty() && is_unplaced.get_untracked());
        };
        // The list loses that option, and with it the choice, once the hypothesis has a default.
        effect(move |_| {
            if !is_unplaced.get() {
                self.starts_new.set(false);
            }
        });
        let is_impact = move || self.kind.get() == "impact";
        view! {
            <label
                class="field for-meaning"
                class:is-asked=move || is_asked.get()
                hidden=move || choices.read().is_empty()
            >
                <b>"Hypothesis"</b>
                <select
                    class="input"
                    name="meaning[existing]"
                    disabled=is_impact
                    on:change=choose
                >
                    <option value=first_value>{first_label}</option>
                    <For each=ids key=|id| *id children=option/>
                    {new_option}
                </select>
            </label>
            <label class="field for-meaning" class:is-asked=move || is_asked.get()>
                <b>"New hypothesis"</b>
                <input
                    class="input"
                    name="meaning[hypothesis]"
                    disabled=is_impact
                    placeholder=placeholder
                    autocomplete="off"
                    on:input=move |event| self.typed.set(event_target_value(&event))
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
                    on:input=move |event| self.time.set(event_target_value(&event))
                />
            </label>
        }
        .into_any()
    }

    pub(super) fn render_cautions(self) -> AnyView {
        let dismissals = Memo::new(move |_| {
            let mut labels: Vec<_> =
                self.choices.get().into_iter().filter_map(|choice| choice.dismissal).collect();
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
}

/// The option changes in place, so that it stays selected when its hypothesis is ruled out.
fn render_choice(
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
