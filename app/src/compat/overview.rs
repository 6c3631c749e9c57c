//! Released paths of the `overview` module.

pub mod pages {
    pub mod war_room {
        pub use crate::features::overview::page::{
            OverviewPage as WarRoomPage, OverviewPageProps as WarRoomPageProps,
        };
    }
}

pub mod panels {
    pub mod board {
        pub use crate::compat::overview::wrappers::{Board, BoardProps};
    }
    pub mod impact {
        pub use crate::compat::overview::wrappers::{Stand, StandProps};
    }
    pub mod share {
        pub use crate::compat::overview::wrappers::{
            ChatCopy, ChatCopyProps, InviteLink, InviteLinkProps,
        };
    }
    pub mod streams {
        pub use crate::compat::overview::wrappers::{Streams, StreamsProps};
    }
}

mod wrappers {
    use crate::features::overview::summary::{Summary, render_chat_copy};
    use crate::features::questions::list::QuestionList;
    use crate::live::Live;
    use crate::ui::chip::Chip;
    use crate::ui::dialog::dialog_url;
    use crate::ui::page::PageContext;
    use crate::ui::prose::InlineProse;
    use crate::ui::reactive::effect;
    use ledger::id::AnyId;
    use ledger::rules::drafts::Drafts;
    use ledger::view::overview::StatusSummary;
    use ledger::view::room::InvestigationView;
    use leptos::prelude::*;

    #[component]
    pub fn Board(page: PageContext, room: Memo<InvestigationView>) -> impl IntoView {
        let chips = Signal::derive(move || room.get().chips);
        let rows = move || {
            let room = room.get();
            (room.actions.into_iter().map(|row| (AnyId::from(row.id), row.text)))
                .chain(room.hypotheses.into_iter().map(|row| (row.id.into(), row.text)))
                .chain(room.contradictions.into_iter().map(|row| (row.id.into(), row.text)))
                .chain(room.findings.into_iter().map(|row| (row.id.into(), row.text)))
                .chain(room.retractions.into_iter().map(|row| (row.id.into(), row.why)))
                .chain(room.moments.into_iter().map(|row| (row.id.into(), row.text)))
                .map(|(id, text)| view! { <li class="row"><Chip id chips/> <InlineProse text chips/></li> })
                .collect_view()
        };
        view! { <section id="board" class="card"><ul>{rows}</ul> <ChatCopy page/></section> }
    }

    #[component]
    pub fn Stand(page: PageContext, room: Memo<InvestigationView>) -> impl IntoView {
        let summary = Memo::new(move |_| {
            let InvestigationView { impact, stand, chips, .. } = room.get();
            StatusSummary { impact, status: stand, next_step: None, chips }
        });
        let never = Memo::new(|_| false);
        Summary::new(page, summary, Drafts::default(), never, never).render_card(String::new())
    }

    #[component]
    pub fn ChatCopy(page: PageContext) -> impl IntoView {
        let live = use_context::<Live>().unwrap_or_default();
        effect(move |_| live.enter(&page.slug()));
        render_chat_copy(String::new())
    }

    #[component]
    pub fn InviteLink(page: PageContext) -> impl IntoView {
        let href = page.path("people") + &dialog_url("invite", &[]);
        view! { <a class="button" href=href>"Invite"</a> }
    }

    #[component]
    pub fn Streams(page: PageContext, room: Memo<InvestigationView>) -> impl IntoView {
        let chips = Signal::derive(move || room.get().chips);
        move || {
            let cards = room.get().streams.into_iter().map(|stream| {
                let href = page.path(&format!("s/{}", stream.key));
                view! {
                    <section class="card">
                        <h2 class="card-header"><a href=href>{stream.name}</a></h2>
                        <QuestionList page rows=Signal::stored(stream.open) chips/>
                    </section>
                }
            });
            cards.collect_view()
        }
    }
}
