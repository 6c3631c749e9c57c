//! Released paths of the `findings` module.

pub mod panels {
    pub mod findings {
        pub use crate::features::findings::details::render_finding as finding_view;
        pub use crate::features::findings::list::{Findings, FindingsProps};
        pub use crate::ui::item::details::render_evidence_list as evidence_table;
    }
    pub mod finding_forms {
        use crate::ui::menu::MenuItem;
        use ledger::id::FindingId;
        use leptos::prelude::*;

        #[component]
        pub fn CompleteForm(id: FindingId) -> impl IntoView {
            MenuItem::item_dialog("Add reasoning", "add-reasoning", id).render()
        }

        #[component]
        pub fn AmendForm(id: FindingId, text: String) -> impl IntoView {
            view! { <div title=text>{MenuItem::item_dialog("Amend", "amend", id).render()}</div> }
        }
    }
    pub mod finding_line {
        use crate::features::findings::quick_form::FindingForm;
        use ledger::id::{EvidenceId, QuestionId};
        use ledger::view::question::QuestionRow;
        use leptos::prelude::*;

        #[component]
        pub fn FindingLine(
            evidence: EvidenceId,
            #[prop(into)] question: Signal<Option<QuestionId>>,
            #[prop(into)] open: Signal<Vec<QuestionRow>>,
            #[prop(into)] cited: Signal<Option<String>>,
            #[prop(optional)] ranks: bool,
        ) -> impl IntoView {
            view! { <FindingForm evidence question open cited ranks/> }
        }

        #[component]
        pub fn AnswerLine(evidence: EvidenceId, question: QuestionId) -> impl IntoView {
            crate::features::evidence::menu::build_answer(evidence, question).render()
        }
    }
    pub mod falls {
        pub use crate::ui::item::retraction::{
            describe_lost_support as lost_words, render_retraction as beside_view,
            render_retraction_warning as marked_view,
        };
        use ledger::id::AnyId;
        use leptos::prelude::*;

        #[component]
        pub fn RetractForm(#[prop(into)] claim: AnyId, is_mine: bool) -> impl IntoView {
            let url = crate::ui::dialog::dialog_url("retract", &[("item", &claim.to_string())]);
            view! { <a class="button" href=url data-key=is_mine.then_some("r")>"Retract"</a> }
        }

        #[component]
        pub fn AffirmForm(claims: Vec<AnyId>) -> impl IntoView {
            crate::ui::item::retraction::render_reaffirm_link(&claims, "button")
        }
    }
    pub mod retractions {
        pub use crate::features::findings::retractions::{RetractionTable, RetractionTableProps};
    }
    pub mod contradictions {
        pub use crate::features::findings::contradictions::{
            ContradictionList, ContradictionListProps, render_contradiction as contradiction_view,
            render_contradiction_page as contradiction_page,
        };
    }
}
