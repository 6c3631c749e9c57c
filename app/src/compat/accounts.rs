//! Released paths of the `accounts` module.

pub mod pages {
    pub mod sign_in {
        pub use crate::features::accounts::sign_in::{
            DoorTop, DoorTopProps, SignInPage, SignInPageProps,
        };
    }
    pub mod join {
        pub use crate::features::accounts::join::{JoinPage, JoinPageProps};
    }
}
