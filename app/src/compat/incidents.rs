//! Released paths of the `incidents` module.

pub mod pages {
    pub mod incidents {
        pub use crate::features::incidents::list::{
            IncidentsPage, IncidentsPageProps, PlainTop, PlainTopProps,
        };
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
        pub use crate::features::incidents::first_query::{FirstQuery, FirstQueryProps, keep};
    }
}
