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
        pub use crate::features::post_mortem::aliases::{Aliases, AliasesProps};
        use crate::features::post_mortem::export::join_names;
        pub use crate::features::post_mortem::follow_ups::{
            FollowUps, FollowUpsProps, follow_up_page,
        };
        use crate::features::post_mortem::versions::render_versions;
        pub use crate::markup::report_screen::audience_name as profile_word;
        use crate::ui::dialog::dialog_button;
        use ledger::id::Slug;
        use ledger::post_mortem::Appendix;
        use ledger::post_mortem::pages::PostMortemPage;
        use leptos::prelude::*;

        /// Leads to the page on which the sections are edited.
        #[component]
        pub fn Parts(page: Memo<PostMortemPage>) -> impl IntoView {
            let audience = profile_word(page.read_untracked().profile);
            let href =
                use_context::<Slug>().map(|slug| format!("/i/{slug}/post-mortem?for={audience}"));
            view! { <a class="button" href=href>"Edit"</a> }
        }

        #[component]
        pub fn Versions(page: Memo<PostMortemPage>, writes: Memo<bool>) -> impl IntoView {
            let audience = profile_word(page.read_untracked().profile);
            let publish = move || {
                let names = join_names(&Appendix::defaults());
                let params = [("for", audience), ("appendices", names.as_str())];
                writes.get().then(|| dialog_button("Publish", "link", "publish", &params))
            };
            view! { {render_versions(page, writes, Memo::new(|_| Vec::new()))} {publish} }
        }
    }
}
