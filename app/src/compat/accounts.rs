//! Released paths of the `accounts` module.

pub mod pages {
    pub mod sign_in {
        pub use crate::features::accounts::sign_in::{SignInPage, SignInPageProps};
        use leptos::prelude::*;

        #[component]
        pub fn DoorTop() -> impl IntoView {
            view! { <header class="topbar"><a href="/"><b>"Inquest"</b></a></header> }
        }
    }
    pub mod join {
        pub use crate::features::accounts::join::{JoinPage, JoinPageProps};
    }
}
