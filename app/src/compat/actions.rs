//! Released paths of the `actions` module.

pub mod panels {
    pub mod actions {
        pub use crate::features::actions::list::{Actions, ActionsProps, action_page};
    }
    pub mod effect {
        pub use crate::features::actions::effect::{
            MoveMap, Moves, another_view, beside_view, contradictions_view, effect_view, read_moves,
        };
    }
}
