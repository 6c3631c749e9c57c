//! Released paths of the `overview` module.

pub mod pages {
    pub mod war_room {
        pub use crate::features::overview::page::{WarRoomPage, WarRoomPageProps};
    }
}

pub mod panels {
    pub mod board {
        pub use crate::features::overview::board::{Board, BoardProps};
    }
    pub mod impact {
        pub use crate::features::overview::status::{Stand, StandProps};
    }
    pub mod share {
        pub use crate::features::overview::share::{
            ChatCopy, ChatCopyProps, InviteLink, InviteLinkProps,
        };
    }
    pub mod streams {
        pub use crate::features::overview::streams::{Streams, StreamsProps};
    }
}
