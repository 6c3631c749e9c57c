//! Released paths of the `incidents` module.

pub mod pages {
    pub mod incidents {
        pub use crate::features::incidents::list::{IncidentsPage, IncidentsPageProps};
        use crate::layout::account_menu::AccountMenu;
        use api::records::Incidents;
        use leptos::prelude::*;

        #[component]
        pub fn PlainTop(list: StoredValue<Incidents>, here: &'static str) -> impl IntoView {
            let Incidents { me, demo, .. } = list.get_value();
            let pages = [("/", "Incidents"), ("/new", "New incident"), ("/search", "Search")];
            let links = pages.map(|(href, name)| {
                view! { <a href=href aria-current=(href == here).then_some("page")>{name}</a> }
            });
            view! { <header class="topbar">{links.collect_view()} <AccountMenu me demo/></header> }
        }
    }
    pub mod new_incident {
        pub use crate::features::incidents::create::{NewIncidentPage, NewIncidentPageProps};
    }
    pub mod search {
        pub use crate::features::incidents::search::{SearchPage, SearchPageProps};
    }
}

pub mod panels {
    pub mod first_query {
        use crate::compat::first_query::AlertQuery;
        pub use crate::compat::first_query::save_alert_query as keep;
        use crate::ui::page::PageContext;
        use ledger::view::room::InvestigationView;
        use leptos::prelude::*;

        #[component]
        pub fn FirstQuery(page: PageContext, room: Memo<InvestigationView>) -> impl IntoView {
            view! { <crate::ui::reactive::Show when=move || !room.read().streams.is_empty()><AlertQuery page/></crate::ui::reactive::Show> }
        }
    }
}
