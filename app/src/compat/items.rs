//! Released paths of the `items` module.

pub mod pages {
    pub mod thing {
        pub use crate::features::items::page::{
            ItemPageView as ThingPageView, ItemPageViewProps as ThingPageViewProps,
        };
    }
}

pub mod panels {
    pub mod things {
        use super::small::Comments;
        pub use crate::features::findings::details::render_finding_page as finding_page;
        pub use crate::features::findings::retractions::render_retraction_page as retraction_page;
        use crate::features::items::note::render_note;
        pub use crate::features::items::question::render_question_page as question_page;
        pub use crate::features::timeline::item::entry_page as moment_page;
        pub use crate::ui::item::details::{render_cited_by as cited_by_view, stream_link};
        use crate::ui::stream_context::StreamContext;
        use ledger::view::note::ParagraphPage;
        use leptos::prelude::*;

        pub fn paragraph_page(page: ParagraphPage, context: StreamContext) -> AnyView {
            let (on, comments) = (page.entry.id, page.entry.comments.clone());
            let (chips, writes) = (context.chips, !context.reads_only.get());
            view! { {render_note(page, chips)} <Comments on comments chips writes/> }.into_any()
        }
    }
    pub mod small {
        use crate::features::findings::details::render_fix;
        use crate::features::items::comments::CommentThread;
        pub use crate::ui::item::annotations::render_corroboration as streams_view;
        use crate::ui::item::{annotations::pin_menu_item, context::can_write};
        use crate::ui::menu::MenuItem;
        use ledger::id::{AnyId, FindingId};
        use ledger::view::{chip::Chips, finding::FixView, note::CommentView};
        use leptos::prelude::*;

        #[component]
        pub fn Comments(
            on: AnyId,
            comments: Vec<CommentView>,
            chips: Signal<Chips>,
            writes: bool,
        ) -> impl IntoView {
            view! { <CommentThread id=on comments chips can_write=writes/> }
        }

        #[component]
        pub fn PinForm(id: AnyId, pinned: bool) -> impl IntoView {
            pin_menu_item(id, pinned).render()
        }

        pub fn mended_view(
            finding: FindingId,
            fix: Option<FixView>,
            chips: Signal<Chips>,
        ) -> AnyView {
            let (text, dialog) = if fix.is_some() {
                ("Verify the fix", "verify-fix")
            } else {
                ("Link a fix", "record-fix")
            };
            let action = can_write().then(|| MenuItem::item_dialog(text, dialog, finding).render());
            (fix.map(|fix| render_fix(fix, chips)), action).into_any()
        }
    }
}
