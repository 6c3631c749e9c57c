//! Released paths of the `query` module.

use crate::ui::query_fields::Fields;

#[doc(hidden)]
impl Fields {
    pub fn of_address(query: &leptos_router::params::ParamsMap) -> Self {
        Self::from_params(|name| query.get(name))
    }

    #[must_use]
    pub fn settled(self, kind: evidence::query::SourceKind) -> Self {
        self.for_source(&evidence::query::connector::Descriptor::decode(kind, ""))
    }

    pub fn address(&self, question: Option<ledger::id::QuestionId>) -> String {
        self.to_url(question)
    }
}

pub mod panels {
    pub mod runner {
        pub use crate::features::query::editor::NamedWindows;
        use crate::features::query::editor::QueryEditor;
        use crate::features::query::purpose::Purpose;
        pub use crate::features::streams::access::QueryAccess as Door;
        use crate::ui::query_fields::{Draft, Fields};
        use api::records::SourceCard;
        use ledger::id::QuestionId;
        use leptos::prelude::*;

        #[component]
        pub fn Runner(
            source: Memo<SourceCard>,
            draft: Draft,
            #[prop(into)] question: Signal<Option<QuestionId>>,
            #[prop(into)] windows: Signal<NamedWindows>,
            on_sent: Callback<Fields>,
        ) -> impl IntoView {
            let source = Memo::new(move |_| source.read().describe());
            let purpose = Purpose::new(question);
            view! { <QueryEditor source draft purpose windows on_sent/> }
        }
    }
    pub mod fields {
        pub use crate::ui::query_fields::{Draft, Fields, format_field_time as moment_text};
        use evidence::query::SourceKind;

        pub fn languages(kind: SourceKind) -> &'static [(&'static str, &'static str)] {
            match kind {
                SourceKind::Prometheus => &[("promql", "PromQL")],
                SourceKind::Search => &[
                    ("dsl", "Query DSL"),
                    ("kql", "KQL"),
                    ("lucene", "Query string"),
                    ("esql", "ES|QL"),
                ],
            }
        }
    }
    pub mod paste {
        pub use crate::features::query::paste::{Pasted, extract_query as query_in};
        use crate::features::query::paste::{QueryImport, fits_source};
        use crate::ui::query_fields::Draft;
        use api::records::SourceCard;
        use evidence::query::Query;
        use leptos::prelude::*;

        #[component]
        pub fn PasteLine(
            draft: Draft,
            source: Memo<SourceCard>,
            on_read: Callback<()>,
        ) -> impl IntoView {
            let source = Memo::new(move |_| source.read().describe());
            view! { <QueryImport draft source on_read/> }
        }

        pub fn is_for(found: (&Query, Option<&str>), card: &SourceCard) -> bool {
            fits_source(found, &card.describe())
        }
    }
    pub mod pending {
        pub use crate::features::query::pending::{Pending, PendingProps};
    }
    pub mod tries {
        use crate::features::query::history::render_runs;
        use crate::ui::stream_context::StreamContext;
        use ledger::view::stream::Chain;
        use leptos::prelude::*;

        #[component]
        pub fn Tries(#[prop(into)] chains: Signal<Vec<Chain>>) -> impl IntoView {
            let chips = expect_context::<StreamContext>().chips;
            let rows = |chain: Chain| std::iter::once(chain.latest).chain(chain.earlier);
            move || render_runs(chains.get().into_iter().flat_map(rows).collect(), chips)
        }
    }
    pub mod not_sent {
        pub use crate::features::query::refusal::{
            NotSent, NotSentProps, describe_range as asked_for,
        };
    }
    pub mod prepared_query {
        pub use crate::features::query::prepared::{PreparedQuery, PreparedQueryProps};
    }
}
