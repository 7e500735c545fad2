-- Geohash, H3, S2, geometries and network addresses.
CREATE TABLE trips (car STRING, lat DOUBLE, lng DOUBLE, ts TIMESTAMP TIME INDEX, PRIMARY KEY (car))
PARTITION ON COLUMNS (car) (car < 'b', car >= 'b');

INSERT INTO trips VALUES ('a', 57.64911, 10.40744, 2), ('b', 37.7752702151959, -122.418307270836, 1), ('c', NULL, 0, 3);

SELECT geohash(lat, lng, 5) FROM trips ORDER BY car;
| u4pru |
| 9q8yy |
| NULL |

SELECT geohash_neighbours(57.64911, 10.40744, 3);
| ["u4r","u4q","u4n","u1y","u1z","u3b","u60","u62"] |

SELECT h3_latlng_to_cell_string(lat, lng, 9), count(*) FROM trips WHERE car = 'b' GROUP BY 1;
| 8928308280fffff | 1 |

SELECT h3_cell_resolution(c), h3_cell_base(c), h3_cell_is_pentagon(c), h3_cell_to_string(h3_cell_parent(c, 5)),
  h3_cell_parent(c, 10), len(h3_cell_to_children(c, 11)), h3_cell_to_children_size(c, 8), len(h3_grid_disk(c, 2)),
  h3_child_pos_to_cell(h3_cell_to_child_pos(c, 5), h3_cell_parent(c, 5), 9) = c, round(h3_cell_center_latlng(c)[1], 2)
FROM (SELECT h3_string_to_cell('8928308280fffff') AS c);
| 9 | 20 | false | 85283083fffffff | NULL | 49 | 0 | 19 | true | 37.78 |

SELECT h3_grid_distance(a, b), len(h3_grid_path_cells(a, b)), round(h3_distance_sphere_km(a, b)), h3_distance_degree(a, a)
FROM (SELECT a, h3_grid_disk(a, 3)[-1] AS b FROM (SELECT h3_string_to_cell('8928308280fffff') AS a));
| 3 | 4 | 1.0 | 0.0 |

SELECT h3_cells_contains('85283083fffffff, 85283473fffffff', '8928308280fffff'),
  h3_cells_contains([h3_string_to_cell('8928308280fffff')], '85283083fffffff');
| true | false |

SELECT h3_latlng_to_cell(lng, lat, 3) FROM trips;
error: the latitude comes first

SELECT h3_cell_resolution(7);
error: 7 is no cell of H3

SELECT h3_cell_to_children(h3_latlng_to_cell(1, 2, 0), 15);
error: use a coarser resolution

SELECT h3_grid_distance(h3_latlng_to_cell(1, 2, 3), h3_latlng_to_cell(1, 2, 4));
error: one resolution

SELECT geohash(1, 2, 13);
error: from 1 to 12

SELECT s2_cell_level(c), s2_cell_to_token(s2_cell_parent(c, 0)), s2_cell_level(0) FROM (SELECT s2_latlng_to_cell(0, 0) AS c);
| 30 | 1 | NULL |

SELECT wkt_point_from_latlng(1.5, 2), st_area(square), st_contains(square, 'POINT(1 1)'), st_within('POINT(3 3)', square),
  st_intersects(square, 'LINESTRING(1 1, 5 5)'), st_distance(square, 'POINT(5 6)'),
  round(st_distance_sphere_m('POINT(0 0)', 'POINT(1 0)'))
FROM (SELECT 'POLYGON((0 0, 2 0, 2 2, 0 2, 0 0))' AS square);
| POINT(2 1.5) | 4.0 | true | false | true | 5.0 | 111195.0 |

SELECT st_area('SQUARE(1)');
error: is no geometry

SELECT json_encode_path(round(lat), round(lng), ts), geo_path(round(lat), round(lng), ts).lat[1] FROM trips WHERE car < 'c';
| [[-122.0,38.0],[10.0,58.0]] | 38.0 |

SELECT ipv4_to_cidr('10.1.0.0'), ipv4_to_cidr('172.16'), ipv4_to_cidr('10.1.2.3', 12), ipv4_in_range('10.1.2.3', '0.0.0.0/0'),
  ipv4_in_range('10.1.2.3', '10.1.3.0/24'), ipv4_num_to_string(ipv4_string_to_num('255.0.0.1')), ipv4_num_to_string(NULL);
| 10.1.0.0/16 | 172.16.0.0/16 | 10.0.0.0/12 | true | false | 255.0.0.1 | NULL |

SELECT ipv6_to_cidr('2a00:1450'), ipv6_to_cidr('fe80::1'), ipv6_to_cidr('2a00:1450:4001::8', 40),
  ipv6_in_range('2a00:1450::1', '2a00::/16'), ipv6_num_to_string(ipv6_string_to_num('10.0.0.1')),
  ipv6_num_to_string('2A000000000000000000000000000001');
| 2a00:1450::/32 | fe80::/16 | 2a00:1450:4000::/40 | true | ::ffff:10.0.0.1 | 2a00::1 |

SELECT ipv4_string_to_num('10.1.2');
error: no address of IPv4

SELECT ipv6_in_range('example.org', '::/0');
error: no address of IPv6

SELECT ipv4_in_range('10.1.2.3', '10.0.0.0/33');
error: no network of IPv4

-- A shape that stays from row to row gets an index, and one that changes does not keep it.
SELECT i // 5, count(*) FILTER (st_contains(shape, point)), count(*) FILTER (st_within(point, shape)),
  count(*) FILTER (st_within(shape, point)), count(*) FILTER (st_intersects(point, shape))
FROM (SELECT i, wkt_point_from_latlng(1, i % 5) AS point, replace('POLYGON((0 0, # 0, # 2, 0 2, 0 0))', '#', (i // 5 + 2)::STRING) AS shape FROM range(10) r(i))
GROUP BY 1 ORDER BY 1;
| 0 | 1 | 1 | 0 | 3 |
| 1 | 2 | 2 | 0 | 4 |
