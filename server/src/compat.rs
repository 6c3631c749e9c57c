//! Paths of release 0.1.0 that have moved. Inquest itself does not use them.

pub use ::sources::{self, clock, config};
pub use ::store::{self, bodies, bundle};
pub use engine;
pub use engine::access::auth;
pub use engine::audit::system_ledger as house;
pub use engine::exports::drawing;
pub use engine::requests::ids;

/// Provides the context that server functions written for commit b425576 look up.
pub(crate) fn provide_released_backend(engine: &engine::Engine) {
    let backend: std::sync::Arc<dyn api::backend::Backend> = std::sync::Arc::new(engine.clone());
    leptos::prelude::provide_context(backend);
}

pub(crate) mod demo_names {
    pub use crate::demo::{
        ReplayError as Untold, ReplayedBlob as ToldBody, ReplayedIncident as Told,
        SyntaxError as Unclear, build_incident as told,
    };
}

pub(crate) mod http {
    pub use ::assets::chart_script as drawing_code;
}

pub(crate) mod export {
    pub use crate::http::export::ExportParams as Wanted;
    use crate::http::export::Format;
    use engine::exports::ExportContent;
    use ledger::model::event::Profile;
    use ledger::model::state::State;
    use ledger::post_mortem::{Appendix, Charts, Document, build};

    pub fn document(state: &State, profile: Profile) -> Option<Document> {
        build(state, profile, &Appendix::defaults())
    }

    pub fn written(
        format: Format,
        document: &Document,
        exporter: &str,
        head: &str,
        charts: &Charts,
    ) -> Option<Vec<u8>> {
        ExportContent::new(document.clone(), format.for_document()?, charts.clone())
            .render(exporter, head)
            .ok()
    }
}
