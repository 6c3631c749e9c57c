//! Released paths of the `kafka` module.

pub mod pages {
    pub mod leadership {
        pub use crate::features::analyses::page::{LeadershipPageView, LeadershipPageViewProps};
    }
    pub mod queue_map {
        pub use crate::features::analyses::page::{QueueMapPageView, QueueMapPageViewProps};
    }
}

pub mod panels {
    pub mod queue_map {
        use crate::features::analyses::request_path::analysis;
        use crate::ui::stream_context::StreamContext;
        use api::records::QueueMapPage;
        use evidence::kafka::QueueMap;
        use leptos::prelude::*;

        pub fn map_view(page: &QueueMapPage, map: &QueueMap, context: StreamContext) -> AnyView {
            analysis(page, map, context.chips)
        }
    }
    pub mod readings {
        use crate::features::charts::refresh::keep_current;
        use crate::ui::dialog::dialog_url;
        use crate::ui::field::stream_options;
        use crate::ui::page::PageContext;
        use crate::ui::stream_context::StreamContext;
        use api::error::ApiError;
        use api::records::Page;
        use evidence::time::{Micros, Window};
        use leptos::prelude::*;

        pub use crate::features::analyses::controls::{
            choice_field, select_field, select_part as part, text_field, to_options as options_of,
        };

        pub fn follow_evidence<T, Loading>(
            data: RwSignal<T>,
            page: PageContext,
            load: impl Fn(Option<Micros>) -> Loading + 'static,
        ) where
            T: Send + Sync + 'static,
            Loading: Future<Output = Result<Page<T>, ApiError>> + 'static,
        {
            keep_current(data, page.frame.read_value().seq, move |at| {
                let loading = load(at);
                async move { Ok(loading.await?.view) }
            });
        }

        #[component]
        pub fn TakeReading(
            desk: StreamContext,
            question: &'static str,
            form: fn(ViewFn) -> AnyView,
        ) -> impl IntoView {
            let own = Memo::new(move |_| {
                let mut streams = desk.streams.get();
                streams.retain(|(key, _)| desk.can_query_stream(key));
                streams
            });
            move || {
                if own.read().is_empty() {
                    view! { <AskStream desk question name="ask-reading"/> }.into_any()
                } else {
                    form(stream_options(own).into())
                }
            }
        }

        #[component]
        pub fn AskStream(
            desk: StreamContext,
            #[prop(into)] question: String,
            #[prop(into)] name: String,
            #[prop(optional_no_strip)] window: Option<Window>,
        ) -> impl IntoView {
            let [from, to] = window
                .map(|window| [window.start, window.end].map(Micros::rfc3339))
                .unwrap_or_default();
            let url = dialog_url("ask", &[("text", &question), ("from", &from), ("to", &to)]);
            view! { <a class="button" id=name href=url hidden=desk.reads_only>"Ask"</a> }
        }
    }
}
