//! Released paths of the `evidence` module.

pub mod panels {
    pub mod evidence {
        use crate::features::evidence::page::EvidenceDetails;
        use ledger::view::evidence::EvidencePage;
        use leptos::prelude::*;

        #[component]
        pub fn EvidenceRecord(record: Memo<EvidencePage>) -> impl IntoView {
            let title = Memo::new(move |_| record.read().chart_title.clone().unwrap_or_default());
            view! { <main id="main" class="page"><EvidenceDetails record title/></main> }
        }
    }
    pub mod cell {
        use super::result::Answer;
        use crate::features::evidence::{
            menu::build_rerun, notices::render_problems, result::has_result,
        };
        use crate::features::findings::quick_form::FindingForm;
        use crate::features::query::history::render_runs;
        use crate::ui::absence::explain_absence;
        use crate::ui::outcome::render_short_outcome;
        use crate::ui::stream_context::StreamContext;
        use evidence::query::Query;
        use ledger::id::{EvidenceId, QuestionId};
        use ledger::view::stream::{Chain, Place};
        use ledger::view::{chip::Chips, parts::ResultDisplay, question::QuestionRow};
        use leptos::prelude::*;

        #[component]
        pub fn Cell(
            #[prop(into)] chain: Signal<Chain>,
            #[prop(into)] open: Signal<Vec<QuestionRow>>,
        ) -> impl IntoView {
            let chips = expect_context::<StreamContext>().chips;
            let cited = RwSignal::new(None::<String>);
            let cite = Some(Callback::new(move |citation| cited.set(Some(citation))));
            move || {
                let Chain { question, latest, mut earlier } = chain.get();
                let (sentence, title) = (latest.shown.sentence.clone(), latest.chart_title.clone());
                let result = latest.id.filter(|_| has_result(&latest.shown)).map(|evidence| {
                    view! {
                        <FindingForm evidence question=Signal::stored(question) open cited/>
                        <Answer evidence sentence title=Signal::stored(title) cite/>
                    }
                });
                let problems = render_problems(&latest.shown);
                earlier.insert(0, latest);
                (render_runs(earlier, chips), problems, result)
            }
        }

        #[component]
        pub fn RunAgain(
            id: EvidenceId,
            query: Query,
            question: Option<QuestionId>,
        ) -> impl IntoView {
            let stream = expect_context::<StreamContext>().stream.get_value();
            build_rerun(id, &stream, &query, question).render()
        }

        pub fn result_view(
            shown: ResultDisplay,
            place: Place,
            before: impl IntoView,
            after: impl IntoView,
            chips: Signal<Chips>,
        ) -> impl IntoView {
            let attempt =
                (place.of > 1).then(|| format!(" Attempt {} of {} ", place.number, place.of));
            let notices = (
                render_problems(&shown),
                shown.absence.map(|absence| explain_absence(absence, chips)),
            );
            (before, render_short_outcome(shown), attempt, after, notices)
        }
    }
    pub mod result {
        pub use crate::compat::charts::{
            Chart, ChartProps, chart_address, drawing_file, note_form, values_file,
        };
        pub use crate::features::evidence::result::{
            PreloadedResults as Answers, ResultMap as AnswerMap,
        };
        use crate::features::evidence::result::{load_result, render_result};
        use ledger::id::{EvidenceId, Slug};
        use leptos::prelude::*;

        #[component]
        pub fn Answer(
            evidence: EvidenceId,
            #[prop(into)] sentence: String,
            #[prop(into)] title: Signal<Option<String>>,
            #[prop(optional_no_strip)] cite: Option<Callback<String>>,
        ) -> impl IntoView {
            let result = load_result(evidence, Signal::stored(true));
            let content = move || render_result(result.get(), &sentence, cite);
            view! { <div class="result"><b>{move || title.get()}</b> {content}</div> }
        }

        pub async fn read_answers(slug: &Slug, evidence: Vec<EvidenceId>) -> AnswerMap {
            let read = |id| async move { (id, crate::api::read::result(slug.clone(), id).await) };
            futures::future::join_all(evidence.into_iter().map(read)).await.into_iter().collect()
        }

        pub fn value_table(table: evidence::reading::Table) -> impl IntoView {
            crate::ui::result_table::render_table(&table, 0)
        }
    }
    pub mod record {
        pub fn record_view(
            record: &ledger::view::evidence::EvidencePage,
        ) -> leptos::prelude::AnyView {
            crate::features::evidence::details::render_provenance(record, false)
        }
    }
    pub mod lines {
        pub use crate::features::evidence::lines::{LinesView, LinesViewProps};
    }
    pub mod absence {
        pub use crate::ui::absence::{
            explain_absence as absence_view, render_absence_status as absence_mark,
        };
        use evidence::query::Query;
        use ledger::id::{EvidenceId, QuestionId};
        use leptos::prelude::*;

        #[component]
        pub fn ControlForm(
            id: EvidenceId,
            query: Query,
            question: Option<QuestionId>,
        ) -> impl IntoView {
            // The dialog reads both from the incident.
            let _ = (query, question);
            crate::ui::menu::MenuItem::item_dialog("Run a control query", "control", id).render()
        }
    }
    pub mod material {
        use crate::features::evidence::attachments::AddEvidence;
        use ledger::id::QuestionId;
        use leptos::prelude::*;

        #[component]
        pub fn MaterialForms(
            #[prop(into)] question: Signal<Option<QuestionId>>,
            opened: bool,
        ) -> impl IntoView {
            view! {
                <details open=opened><summary>"Attach"</summary><AddEvidence question/></details>
            }
        }
    }
    pub mod redaction {
        use crate::ui::page::PageContext;
        use leptos::prelude::*;

        #[component]
        pub fn RedactionForm(page: PageContext) -> impl IntoView {
            view! { <a class="button" href=format!("{}?dialog=redact", page.path(""))>"Redact"</a> }
        }
    }
}
