//! Released paths of the `note` module.

pub mod panels {
    pub mod note {
        use crate::features::note::composer::can_add;
        use crate::features::note::feed::Feed;
        use crate::features::note::list::RunningNote;
        use crate::ui::item::retraction::{render_retraction, render_retraction_warning};
        use crate::ui::page::PageContext;
        use ledger::id::AnyId;
        use ledger::view::chip::Chips;
        use ledger::view::note_feed::NoteFeed;
        use ledger::view::parts::{RetractionSummary, RetractionWarning};
        use ledger::view::reversal::Reversals;
        use ledger::view::room::InvestigationView;
        use leptos::prelude::*;

        #[component]
        pub fn Note(page: PageContext, room: Memo<InvestigationView>) -> impl IntoView {
            let feed = Memo::new(move |_| {
                Feed::new(NoteFeed::from(room.get().note), Reversals::default())
            });
            view! { <section id="note" class="card"><RunningNote page feed/></section> }
        }

        pub fn may_write(page: PageContext) -> Memo<bool> {
            Memo::new(move |_| can_add(page))
        }

        #[component]
        pub fn FallenBeside(beside: RetractionSummary, chips: Signal<Chips>) -> impl IntoView {
            render_retraction(beside, chips)
        }

        #[component]
        pub fn MarkedBeside(
            id: AnyId,
            marked: RetractionWarning,
            chips: Signal<Chips>,
            may_write: Memo<bool>,
        ) -> impl IntoView {
            move || {
                may_write.track();
                render_retraction_warning(id, marked.clone(), chips)
            }
        }
    }
    pub mod paragraph {
        pub use crate::features::note::paragraph::{
            EditParagraph, EditParagraphProps, InConflict, InConflictProps,
        };
    }
}
