//! The line of a finding's form that says which hypothesis the finding supports or rules out.

use super::meaning::{OFFER, render_cautions, render_choice, watch_hypotheses};
use crate::ui::dom::fill_field;
use crate::ui::reactive::{For, effect};
use ledger::id::HypothesisId;
use leptos::html;
use leptos::prelude::*;

/// What the line holds. CSS shows the hypothesis once a verdict is chosen, so that it works without
/// JavaScript.
#[derive(Clone, Copy)]
pub(super) struct VerdictFields {
    supports: NodeRef<html::Input>,
    rules_out: NodeRef<html::Input>,
    list: NodeRef<html::Select>,
    typed: NodeRef<html::Input>,
    /// The existing hypothesis that has been given a verdict.
    pub(super) hypothesis: RwSignal<Option<HypothesisId>>,
}

impl VerdictFields {
    pub(super) fn new() -> Self {
        Self {
            supports: NodeRef::new(),
            rules_out: NodeRef::new(),
            list: NodeRef::new(),
            typed: NodeRef::new(),
            hypothesis: RwSignal::new(None),
        }
    }

    /// What was typed takes precedence over the list, as it does on the server.
    fn read_hypothesis(self) -> Option<HypothesisId> {
        let has_verdict = self.supports.get()?.checked() || self.rules_out.get()?.checked();
        let is_new = !self.typed.get()?.value().trim().is_empty();
        self.list.get()?.value().parse().ok().filter(|_| has_verdict && !is_new)
    }

    fn remove_link(self) {
        for button in [self.rules_out, self.supports].iter().filter_map(GetUntracked::get_untracked)
        {
            button.set_checked(false);
            // The control that had the focus is about to be hidden.
            let _ = button.focus();
        }
        // Its input event also tells the form's draft.
        if let Some(typed) = self.typed.get_untracked() {
            fill_field(&typed, "");
        }
    }

    pub(super) fn render(self) -> AnyView {
        let Self { supports, rules_out, list, typed, hypothesis } = self;
        // A verdict may have been chosen while the page's code was loading.
        effect(move |_| hypothesis.set(self.read_hypothesis()));
        let follow_input = move |_| hypothesis.set(untrack(|| self.read_hypothesis()));
        let choices = watch_hypotheses();
        let ids = move || choices.read().iter().map(|choice| choice.id).collect::<Vec<_>>();
        let no_default = Signal::stored(None::<HypothesisId>);
        let option = move |id| render_choice(id, choices, no_default, false);
        let has_none = move || choices.read().is_empty();
        view! {
            <div class="cluster finding-verdict" data-kept-choices="" on:input=follow_input>
                <span>"This"</span>
                <div class="segmented" role="radiogroup" aria-label=OFFER>
                    <label>
                        <input type="radio" name="meaning[kind]" value="supports" node_ref=supports/>
                        "supports"
                    </label>
                    <label>
                        <input type="radio" name="meaning[kind]" value="rules_out" node_ref=rules_out/>
                        "rules out"
                    </label>
                </div>
                <span class="until-verdict">"a hypothesis (optional)"</span>
                <select
                    class="input for-verdict"
                    name="meaning[existing]"
                    aria-label="Hypothesis"
                    hidden=has_none
                    node_ref=list
                >
                    <option value="">"Choose a hypothesis"</option>
                    <For each=ids key=|id| *id children=option/>
                </select>
                <input
                    class="input for-verdict"
                    name="meaning[hypothesis]"
                    aria-label="New hypothesis"
                    placeholder=move || if has_none() { "A possible cause" } else { "Or type a new one" }
                    autocomplete="off"
                    node_ref=typed
                />
                <button type="button" class="link for-verdict needs-script" on:click=move |_| self.remove_link()>
                    "Remove link"
                </button>
            </div>
            {render_cautions(choices)}
        }
        .into_any()
    }
}
