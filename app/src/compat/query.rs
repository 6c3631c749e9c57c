//! Released paths of the `query` module.

use crate::features::query::fields::Fields;

#[doc(hidden)]
impl Fields {
    pub fn of_address(query: &leptos_router::params::ParamsMap) -> Self {
        Self::from_params(|name| query.get(name))
    }

    #[must_use]
    pub fn settled(self, kind: evidence::query::SourceKind) -> Self {
        self.for_source(&evidence::connector::Descriptor::decode(kind, ""))
    }

    pub fn address(&self, question: Option<ledger::id::QuestionId>) -> String {
        self.to_url(question)
    }
}

pub mod panels {
    pub mod runner {
        pub use crate::features::query::editor::{
            NamedWindows, QueryEditor as Runner, QueryEditorProps as RunnerProps,
        };
        pub use crate::features::streams::access::QueryAccess as Door;
    }
    pub mod fields {
        pub use crate::features::query::fields::{Draft, Fields, format_field_time as moment_text};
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
        pub use crate::features::query::paste::{
            Pasted, QueryImport as PasteLine, QueryImportProps as PasteLineProps,
            extract_query as query_in, fits_source as is_for,
        };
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
