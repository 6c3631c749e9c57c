//! Released paths of the `post_mortem` module.

pub mod pages {
    pub mod post_mortem {
        pub use crate::features::post_mortem::page::{PostMortemPageView, PostMortemPageViewProps};
        use crate::features::post_mortem::preview::render_document;
        use ledger::id::Slug;
        use ledger::post_mortem::Document;
        use ledger::view::chip::Chips;
        use leptos::prelude::*;

        pub fn document_view(document: &Document, _chips: Signal<Chips>) -> AnyView {
            let slug = use_context().unwrap_or_else(|| Slug::from(""));
            let html = render_document(&slug, "Post-mortem", document);
            view! { <div class="sheet" inner_html=html></div> }.into_any()
        }
    }
    pub mod brief {
        pub use crate::features::post_mortem::brief::{BriefPageView, BriefPageViewProps};
    }
}

pub mod panels {
    pub mod papers {
        pub use crate::features::post_mortem::editor::{
            Aliases, AliasesProps, Parts, PartsProps, audience_name as profile_word,
        };
        pub use crate::features::post_mortem::follow_ups::{
            FollowUps, FollowUpsProps, follow_up_page,
        };
        use crate::features::post_mortem::versions::render_versions;
        use ledger::post_mortem::Appendix;
        use ledger::post_mortem::pages::PostMortemPage;
        use leptos::prelude::*;

        #[component]
        pub fn Versions(page: Memo<PostMortemPage>, writes: Memo<bool>) -> impl IntoView {
            render_versions(page, writes, Memo::new(|_| Appendix::defaults()))
        }
    }
}
